package dev.logkv.tests.support;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.nio.file.Path;
import java.util.HexFormat;

/** Opens a store to be read only, and prints what is in it. */
public final class ReadingProgram {

    private ReadingProgram() {}

    public static void main(String[] args) {
        HexFormat hex = HexFormat.of();
        try (LogKV db = LogKV.openReadOnly(Path.of(args[0]));
                Cursor cursor = db.scan(Range.all())) {
            while (cursor.next()) {
                System.out.println(
                        hex.formatHex(cursor.key()) + "=" + hex.formatHex(cursor.value()));
            }
        }
    }
}
