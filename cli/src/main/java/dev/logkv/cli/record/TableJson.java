package dev.logkv.cli.record;

import java.util.List;

/** A fast path of {@link Columns#encode} for rows that need no JSON escapes. */
final class TableJson {

    private static final int OPEN = 1;
    private static final int CLOSE = 2;

    /** For each column, the JSON text before its value: the punctuation and the member name. */
    private final byte[][] starts;

    private final int startBytes;

    TableJson(List<String> names) {
        starts = new byte[names.size()][];
        int bytes = 0;
        for (int i = 0; i < starts.length; i++) {
            byte[] member = Columns.encode(List.of(names.get(i)), List.of(""));
            int length = member.length - CLOSE;
            starts[i] = new byte[i == 0 ? length : length + 1];
            if (i == 0) {
                System.arraycopy(member, 0, starts[i], 0, length);
            } else {
                starts[i][0] = '"';
                starts[i][1] = ',';
                System.arraycopy(member, OPEN, starts[i], 2, length - OPEN);
            }
            bytes += starts[i].length;
        }
        startBytes = bytes;
    }

    /** Encodes a row that needs no escapes as a JSON object. */
    byte[] encode(CsvRow row) {
        byte[] json = new byte[startBytes + row.length() + CLOSE];
        int at = 0;
        for (int i = 0; i < starts.length; i++) {
            System.arraycopy(starts[i], 0, json, at, starts[i].length);
            at = row.copy(i, json, at + starts[i].length);
        }
        json[at] = '"';
        json[at + 1] = '}';
        return json;
    }
}
