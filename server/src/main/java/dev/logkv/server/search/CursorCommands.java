package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.aggregate.Row;
import dev.logkv.server.search.aggregate.Steps;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.IndexReader;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.search.value.Source;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code FT.CURSOR}, and the first page of {@code WITHCURSOR}. */
record CursorCommands(Cursors cursors) {

    /** Replies with the first page of a new cursor, and keeps the cursor if it has more. */
    void open(Call call, Cursors.Cursor cursor, Source source) {
        int end = Math.min(cursor.pageRows(), cursor.rows().size());
        long id =
                end == cursor.rows().size()
                        ? 0
                        : cursors.admit(cursor, source.budget().commandBytesMax(), call.now());
        write(call, cursor, cursor.rows().subList(0, end), source, id);
        if (id != 0) {
            change(call, source.effort().deferredMillis(), id, null, cursor.from(end));
        }
    }

    /**
     * Replies with the next page. It leaves out the documents that no longer match, and has the
     * others as they are now.
     */
    void read(Call call) {
        if (call.count() != 4 && (call.count() != 6 || !call.keyword(4).equals("COUNT"))) {
            throw CommandException.syntax();
        }
        Index index = IndexCommands.readable(call, 2);
        long id = call.integer(3);
        Cursors.Cursor cursor = find(call, index, "ERR Cursor not found, id: " + id);
        int count =
                call.count() == 6
                        ? Arguments.parseCount(
                                Text.of(call.argument(5)), "COUNT", Steps.RESULTS_MAX)
                        : 0;
        if (!call.reply().isDeferred() && !call.caller().mayContinueLater()) {
            // In a transaction or script, a later read of the cursor would overtake a deferred one.
            call.reply().stopDeferring();
        }
        try (var reader = new IndexReader(call.database(), index, new Effort(call.reply(), 0))) {
            var page = new ArrayList<Row>();
            int end = fill(page, count == 0 ? cursor.pageRows() : count, cursor, reader);
            boolean isLast = end == cursor.rows().size();
            write(
                    call,
                    cursor,
                    page,
                    new Source(stillMatching(cursor, reader, List.of())),
                    isLast ? 0 : id);
            change(
                    call,
                    reader.effort().deferredMillis(),
                    id,
                    cursor,
                    isLast ? null : cursor.from(end));
        }
    }

    void delete(Call call) {
        Cursors.Cursor cursor =
                find(call, IndexCommands.readable(call, 2), "ERR Cursor does not exist");
        call.reply().ok();
        change(call, 0, call.integer(3), cursor, null);
    }

    /** Fills a page, and returns how many of the cursor's rows that has taken. */
    private static int fill(List<Row> page, int count, Cursors.Cursor cursor, IndexReader reader) {
        int end = 0;
        while (page.size() < count && end < cursor.rows().size()) {
            List<Row> next =
                    cursor.rows()
                            .subList(
                                    end,
                                    Math.min(
                                            end + Math.max(count - page.size(), end),
                                            cursor.rows().size()));
            Matches matches = stillMatching(cursor, reader, next);
            for (Iterator<Row> rows = next.iterator();
                    rows.hasNext() && page.size() < count;
                    end++) {
                Row row = rows.next();
                if (row.number() == 0 || matches.contains(row.number())) {
                    page.add(row);
                }
            }
        }
        return end;
    }

    private static Matches stillMatching(
            Cursors.Cursor cursor, IndexReader reader, List<Row> rows) {
        Stemmer stemmer = cursor.language() == null ? null : new Stemmer(cursor.language());
        return new Matches(
                reader,
                cursor.query(),
                stemmer,
                rows.stream().mapToLong(Row::number).filter(number -> number != 0).toArray());
    }

    private Cursors.Cursor find(Call call, Index index, String error) {
        Cursors.Cursor cursor = cursors.find(call.integer(3), index.definition().id(), call.now());
        if (cursor == null) {
            throw new CommandException(error);
        }
        return cursor;
    }

    private static void write(
            Call call, Cursors.Cursor cursor, List<Row> page, Source source, long id) {
        call.reply().array(2);
        cursor.output().write(call.reply(), cursor.total(), page, source);
        call.reply().integer(id);
    }

    private void change(
            Call call,
            long spentMillis,
            long id,
            Cursors.@Nullable Cursor before,
            Cursors.@Nullable Cursor after) {
        long now = call.now() + spentMillis;
        call.caller()
                .changeMemory(
                        () -> cursors.set(id, after, now), () -> cursors.set(id, before, now));
    }
}
