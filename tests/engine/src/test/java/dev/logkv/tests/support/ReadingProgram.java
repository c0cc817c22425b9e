package dev.logkv.tests.support;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.nio.file.Path;
import java.util.HexFormat;

/** A child program that opens a store read-only and prints its entries in hex. */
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
