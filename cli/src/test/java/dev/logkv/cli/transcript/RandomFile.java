package dev.logkv.cli.transcript;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/**
 * Writes rows in each format of the import, as spreadsheets, databases and dump tools do. The first
 * row has the column names.
 */
record RandomFile(Dice dice) {

    String table(List<List<String>> rows) {
        String separator = dice.pick(",~,~,~;~;~\t~\t~|~, ");
        boolean quotesAll = dice.oneIn(5);
        boolean isRagged = dice.oneIn(6);
        String end = (dice.oneIn(10) ? separator : "") + dice.pick("\n~\n~\n~\r\n~\r\n~\r");
        var text = new StringBuilder();
        if (dice.oneIn(8)) {
            text.append(dice.pick("Prices~Prices;;~~a,b,c,d,e,f~sep=" + separator)).append(end);
        }
        for (List<String> row : rows) {
            var cells = new ArrayList<>(row);
            if (isRagged && dice.oneIn(4)) {
                switch (dice.below(4)) {
                    case 0 -> cells.removeLast();
                    case 1 -> cells.add(dice.pick("~more"));
                    case 2 -> cells.replaceAll(_ -> "");
                    default -> text.append(dice.pick(" ~\"\"~\"open~\"a\"b")).append(end);
                }
            }
            cells.replaceAll(
                    cell ->
                            quotesAll || cell.matches("(?s).*[\"\n" + separator.charAt(0) + "].*")
                                    ? '"' + cell.replace("\"", "\"\"") + '"'
                                    : cell);
            text.append(String.join(separator, cells)).append(end);
        }
        return text.toString();
    }

    String json(List<List<String>> rows) {
        var objects = new ArrayList<String>();
        for (List<String> row : rows.subList(1, rows.size())) {
            var members = new ArrayList<String>();
            for (int i = 0; i < row.size(); i++) {
                if (!dice.oneIn(25)) {
                    members.add(string(rows.getFirst().get(i)) + ":" + member(row.get(i)));
                }
            }
            objects.add("{" + String.join(",", members) + "}");
        }
        return switch (dice.below(5)) {
            case 0 -> "[" + String.join(",\n", objects) + "]";
            case 1 -> String.join("\n", objects).replace(",\"", ",\n  \"");
            default -> String.join("\n", objects) + "\n";
        };
    }

    private String member(String cell) {
        if (dice.oneIn(20)) {
            return dice.pick(
                    "null~true~-0.0~1e3~[1]~{\"text\":\"t\"}~{\"name\":\"Al\"}~\"\\ud800\"");
        }
        return cell.matches("\\d+(\\.\\d+)?|\\[.*|true|false") && !dice.oneIn(3)
                ? cell
                : string(cell);
    }

    private static String string(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }

    String ldb(int entries) {
        String arrow = dice.pick(" ==> ~ ==> ~ : ");
        String writeTime = dice.pick("~~00105E5F");
        var text = new StringBuilder();
        for (int i = 0; i < entries; i++) {
            text.append("0x" + hex() + arrow + "0x" + hex() + writeTime + "\n");
        }
        return text + (dice.oneIn(4) ? "" : "Keys in range: " + entries + "\n");
    }

    String mdb(int entries) {
        var text = new StringBuilder();
        for (int databases = dice.below(3); databases >= 0; databases--) {
            text.append("VERSION=3\n")
                    .append(dice.pick("~database=one\n~database=two\n~database=b\n"))
                    .append(dice.pick("~~~format=print\n~dupsort=1\n~integerkey=1\n"))
                    .append("HEADER=END\n");
            for (int i = 0; i < 2 * entries; i++) {
                text.append(" " + hex() + "\n");
            }
            text.append("DATA=END\n");
        }
        return text.toString();
    }

    private String hex() {
        return dice.pick("~6B~6C~00FF~76616C7565~8000000000000001");
    }

    /** Returns an Elixir log, with one character per byte. */
    String elixirLog(int entries) {
        var log = ByteBuffer.allocate(entries * 16);
        while (log.hasRemaining()) {
            log.putLong(0).putShort((short) 1).putInt(1).putShort((short) dice.below(2_000));
        }
        return new String(log.array(), ISO_8859_1);
    }

    /** Encodes text, and sometimes compresses it. Returns one character per byte. */
    String saved(String text) throws IOException {
        String encoding = dice.oneIn(8) ? dice.pick("UTF-16LE~UTF-16BE~windows-1252") : "UTF-8";
        String mark = encoding.startsWith("UTF") && dice.oneIn(5) ? "\ufeff" : "";
        byte[] bytes = (mark + text).getBytes(Charset.forName(encoding));
        if (!dice.oneIn(15)) {
            return new String(bytes, ISO_8859_1);
        }
        var zipped = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(zipped)) {
            gzip.write(bytes);
        }
        return zipped.toString(ISO_8859_1);
    }

    /** Sometimes truncates a file, or replaces one of its bytes. */
    String corrupted(String bytes) {
        if (bytes.isEmpty() || !dice.oneIn(10)) {
            return bytes;
        }
        int at = dice.below(bytes.length());
        String rest = dice.pick("\u00ff~\"~\n~,~\0") + bytes.substring(at + 1);
        return bytes.substring(0, at) + (dice.oneIn(2) ? "" : rest);
    }
}
