package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.RespInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A command of the replication stream.
 *
 * @param name the command name in upper case
 * @param words the name and the arguments, truncated if they do not all fit in memory
 * @param wordCount the number of words before truncation
 * @param requestBytes the size before truncation, as in {@link Request#bytes}
 */
public record Replicated(String name, List<byte[]> words, long wordCount, long requestBytes) {
    /** The heap overhead per word, in addition to the size that {@link Request#bytes} counts. */
    private static final int WORD_OVERHEAD_BYTES = 32;

    public static Replicated read(RespInput input, long bytesMax) throws IOException {
        return read(input.line(), input, bytesMax);
    }

    /** Reads a command whose first line has been read. */
    public static Replicated read(String header, RespInput input, long bytesMax)
            throws IOException {
        long count = RespInput.number('*', header);
        List<byte[]> words = new ArrayList<>();
        long bytes = 0;
        for (long i = 0; i < count; i++) {
            long length = RespInput.number('$', input.line());
            bytes += length + Request.ARGUMENT_OVERHEAD_BYTES;
            if (bytes + i * WORD_OVERHEAD_BYTES <= bytesMax) {
                words.add(input.string(length));
            } else {
                input.string(length, _ -> {});
            }
        }
        if (words.isEmpty()) {
            throw RespInput.unexpected(header);
        }
        return new Replicated(keyword(words.getFirst()), words, count, bytes);
    }

    public boolean isComplete() {
        return words.size() == wordCount;
    }

    /** Returns the word at an index, or throws {@link Resync} if it was dropped to save memory. */
    public byte[] word(long index) {
        if (index >= words.size()) {
            throw new Resync(
                    "the source has run a " + name + " that is too large for this command's heap");
        }
        return words.get((int) index);
    }

    int database(int index) {
        return (int) RespInput.number(':', ":" + keyword(word(index)));
    }

    /** Returns the delivery time that an {@code XCLAIM} sets, or 0 for any other command. */
    public long deliveryMillis() {
        return name.equals("XCLAIM") && wordCount > 7 && keyword(word(6)).equals("TIME")
                ? RespInput.number(':', ":" + keyword(word(7)))
                : 0;
    }

    /** Returns whether this command writes to a database that an argument names. */
    boolean namesDatabase() {
        return writtenDatabase(-1) >= 0;
    }

    /** Returns the database that {@code MOVE} or {@code COPY} writes to, or else the given one. */
    int writtenDatabase(int selected) {
        int database = name.equals("MOVE") ? database(2) : selected;
        for (int i = 3; name.equals("COPY") && i < wordCount; i++) {
            database = keyword(word(i)).equals("DB") ? database(i + 1) : database;
        }
        return database;
    }

    /**
     * Returns whether this command may set a hash field's expiry time. Such a field may expire in
     * the target before a later change to it is replayed.
     */
    boolean expiresFields() {
        return name.startsWith("H") && name.contains("EX");
    }

    /**
     * Returns this command as a request for the target. Omits the options of {@code XADD} and
     * {@code XTRIM} that no longer affect the result and that only a replica or a newer server
     * accepts.
     */
    public Request request(byte[] route) {
        if (!name.equals("XADD") && !name.equals("XTRIM")) {
            return Request.near(route, words.toArray());
        }
        Request request = Request.of(name, route);
        int next = 2;
        while (next < words.size()) {
            switch (keyword(word(next))) {
                case "MAXLEN", "MINID" -> {
                    int end = next + (keyword(word(next + 1L)).equals("=") ? 3 : 2);
                    request.add(words.subList(next, end).toArray());
                    next = end;
                }
                case "NOMKSTREAM", "DELREF", "ACKED" -> request.add(word(next++));
                case "KEEPREF" -> next += 1;
                case "LIMIT", "IDMPAUTO" -> next += 2;
                case "IDMP" -> next += 3;
                default -> {
                    return request.add(words.subList(next, words.size()).toArray());
                }
            }
        }
        return request;
    }

    private static String keyword(byte[] word) {
        return new String(word, StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT);
    }
}
