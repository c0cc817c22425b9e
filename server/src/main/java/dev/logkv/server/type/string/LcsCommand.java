package dev.logkv.server.type.string;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** {@code LCS}: the longest common subsequence of two strings, by dynamic programming. */
final class LcsCommand {

    /** A run of bytes that both strings have, at these positions. */
    private record Match(int inFirst, int inSecond, int length) {}

    private LcsCommand() {}

    static void run(Call call) {
        Item first = string(call, 1);
        Item second = string(call, 2);
        var words = new HashSet<String>();
        long lengthMin = 0;
        for (int i = 3; i < call.count(); i++) {
            switch (call.keyword(i)) {
                case "LEN", "IDX", "WITHMATCHLEN" -> words.add(call.keyword(i));
                case "MINMATCHLEN" -> lengthMin = call.integer(++i);
                default -> throw CommandException.syntax();
            }
        }
        if (words.contains("LEN") && words.contains("IDX")) {
            throw new CommandException(
                    "ERR If you want both the length and indexes, please just use IDX.");
        }
        call.reserve((first.size() + 1) * (second.size() + 1) * Integer.BYTES);
        byte[] text = new StringValue(first).bytes();
        List<Match> matches = matches(text, new StringValue(second).bytes());
        int length = matches.stream().mapToInt(Match::length).sum();
        if (words.contains("IDX")) {
            replyMatches(call.reply(), matches, lengthMin, words.contains("WITHMATCHLEN"));
            call.reply().bulk("len");
        }
        if (words.contains("IDX") || words.contains("LEN")) {
            call.reply().integer(length);
        } else {
            var common = new ByteArrayOutputStream();
            matches.reversed()
                    .forEach(match -> common.write(text, match.inFirst(), match.length()));
            call.reply().bulk(common.toByteArray());
        }
    }

    private static Item string(Call call, int index) {
        Item item = call.item(index);
        if (item.exists() && item.type() != Type.STRING) {
            throw new CommandException("ERR The specified keys must contain string values");
        }
        return item;
    }

    /** Returns the runs of the subsequence, last one first. */
    private static List<Match> matches(byte[] a, byte[] b) {
        int width = b.length + 1;
        int[] lengths = new int[(a.length + 1) * width];
        for (int i = 1; i <= a.length; i++) {
            for (int j = 1, cell = i * width + 1; j <= b.length; j++, cell++) {
                lengths[cell] =
                        a[i - 1] == b[j - 1]
                                ? lengths[cell - width - 1] + 1
                                : Math.max(lengths[cell - width], lengths[cell - 1]);
            }
        }
        var matches = new ArrayList<Match>();
        int i = a.length;
        int j = b.length;
        while (i > 0 && j > 0) {
            int run = 0;
            for (; i > 0 && j > 0 && a[i - 1] == b[j - 1]; i--, j--) {
                run++;
            }
            if (run > 0) {
                matches.add(new Match(i, j, run));
            } else if (lengths[(i - 1) * width + j] > lengths[i * width + j - 1]) {
                i--;
            } else {
                j--;
            }
        }
        return matches;
    }

    private static void replyMatches(
            ReplyBuffer reply, List<Match> all, long lengthMin, boolean withLengths) {
        List<Match> matches = all.stream().filter(match -> match.length() >= lengthMin).toList();
        reply.map(2);
        reply.bulk("matches");
        reply.array(matches.size());
        for (Match match : matches) {
            reply.array(withLengths ? 3 : 2);
            for (long start : new long[] {match.inFirst(), match.inSecond()}) {
                reply.array(2);
                reply.integer(start);
                reply.integer(start + match.length() - 1);
            }
            if (withLengths) {
                reply.integer(match.length());
            }
        }
    }
}
