package dev.logkv.engine.base.entry;

import java.io.IOException;
import java.util.Locale;

/** A line-oriented writer for file dumps. */
public final class DumpText {

    private final Appendable out;

    public DumpText(Appendable out) {
        this.out = out;
    }

    /** Writes one line, formatted with the root locale. */
    @SuppressWarnings(
            "AnnotateFormatMethod") // the engine does not depend on the annotation's library
    public void line(String format, Object... values) throws IOException {
        out.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
