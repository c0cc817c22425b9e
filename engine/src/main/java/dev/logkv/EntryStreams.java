package dev.logkv;

import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Adapts cursors to streams. */
final class EntryStreams {

    private EntryStreams() {}

    /** Returns the remaining entries of a cursor. Closing the stream closes the cursor. */
    static Stream<Entry> of(Cursor cursor) {
        Spliterator<Entry> entries =
                new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, Spliterator.ORDERED) {
                    @Override
                    public boolean tryAdvance(Consumer<? super Entry> action) {
                        if (!cursor.next()) {
                            return false;
                        }
                        action.accept(new Entry(cursor.key(), cursor.value(), cursor.expiry()));
                        return true;
                    }
                };
        return StreamSupport.stream(entries, false).onClose(cursor::close);
    }
}
