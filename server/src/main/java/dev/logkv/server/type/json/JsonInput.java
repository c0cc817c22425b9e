package dev.logkv.server.type.json;

import dev.logkv.server.resp.CommandException;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * A JSON value that a client has sent, in its compact form. Jackson checks the syntax. A second
 * pass copies the tokens, so that numbers keep their text and strings are not decoded.
 */
final class JsonInput {
    /** The most containers that may be nested. */
    static final int DEPTH_MAX = 128;

    /** The parsers share no names or buffers, which would retain memory between requests. */
    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                    .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(DEPTH_MAX)
                                    .maxNameLength(Integer.MAX_VALUE)
                                    .maxNumberLength(Integer.MAX_VALUE)
                                    .maxStringLength(Integer.MAX_VALUE)
                                    .maxTokenCount(-1)
                                    .maxDocumentLength(-1)
                                    .build())
                    .build();

    private static final long HASH_FACTOR = 0x9e3779b97f4a7c15L;

    private final Work work;
    private byte[] bytes;
    private int length;
    private int levels;

    /**
     * The members of the unfinished objects, for finding repeated names. The upper 32 bits are the
     * hash of a member's name, and the lower ones its offset in the compact text.
     */
    private long[] members = new long[16];

    private int memberCount;

    /** Parses a value, or fails the command. */
    JsonInput(byte[] json, Work work) {
        this.work = work;
        work.open(json.length);
        work.reserve(json.length);
        Strings.checkUtf8(json);
        checkSyntax(json);
        bytes = new byte[json.length];
        compact(json);
        bytes = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    /** Returns the compact text, which the caller must not modify. */
    byte[] bytes() {
        return bytes;
    }

    Kind kind() {
        return Kind.of(bytes[0]);
    }

    /** Returns the number of nested containers. */
    int levels() {
        return levels;
    }

    /** Fails if a document would have more levels than are allowed. */
    static void checkDepth(int levels) {
        if (levels > DEPTH_MAX) {
            throw tooDeep();
        }
    }

    /**
     * Checks the syntax, with one character for each byte. Given bytes, Jackson would accept UTF-16
     * and a byte order mark, and its version 3.0 fails if that detection is turned off.
     */
    private static void checkSyntax(byte[] json) {
        var characters =
                new InputStreamReader(new ByteArrayInputStream(json), StandardCharsets.ISO_8859_1);
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), characters)) {
            if (parser.nextToken() == null) {
                throw new CommandException("ERR invalid JSON: expected a value");
            }
            if (parser.skipChildren().nextToken() != null) {
                throw new CommandException("ERR invalid JSON: expected only one value");
            }
        } catch (StreamConstraintsException _) {
            throw tooDeep();
        } catch (JacksonException e) {
            long offset = e.getLocation() == null ? -1 : e.getLocation().getCharOffset();
            throw new CommandException(
                    "ERR invalid JSON" + (offset < 0 ? "" : " near byte " + offset));
        }
    }

    private static CommandException tooDeep() {
        return new CommandException("ERR a document can be at most " + DEPTH_MAX + " levels deep");
    }

    private void compact(byte[] json) {
        // For each open container: its offset, and the member count before it.
        int[] open = new int[2 * Math.min(DEPTH_MAX, json.length)];
        int depth = 0;
        int lastString = 0;
        for (int i = 0; i < json.length; ) {
            byte character = json[i++];
            if (character <= ' ') {
                continue;
            }
            bytes[length++] = character;
            if (character == '"') {
                lastString = length - 1;
                i = copyString(json, i);
            } else if (character == ':') {
                addMember(lastString);
            } else if (JsonText.isOpening(character)) {
                open[2 * depth] = length - 1;
                open[2 * depth + 1] = memberCount;
                levels = Math.max(levels, ++depth);
            } else if (JsonText.isClosing(character)) {
                depth--;
                close(open[2 * depth], open[2 * depth + 1]);
            }
        }
    }

    /**
     * Appends a string's content, which starts at {@code from}, and its closing quote to the
     * compact text. Returns the offset in the input after that quote.
     */
    private int copyString(byte[] json, int from) {
        int end = from;
        boolean hasEscapes = false;
        for (; json[end] != '"'; end++) {
            if (json[end] == '\\') {
                hasEscapes = true;
                end++;
            }
        }
        if (hasEscapes) {
            length = Strings.convert(json, from, end, bytes, length, true);
        } else {
            System.arraycopy(json, from, bytes, length, end - from);
            length += end - from;
        }
        bytes[length++] = '"';
        return end + 1;
    }

    private void addMember(int entry) {
        if (memberCount == members.length) {
            work.reserve((long) Long.BYTES * memberCount / 2);
            members = Arrays.copyOf(members, memberCount + memberCount / 2);
        }
        long hash = 0;
        for (int i = entry; i < length; i++) {
            hash = (hash + bytes[i]) * HASH_FACTOR;
        }
        members[memberCount++] = hash >> Integer.SIZE << Integer.SIZE | entry;
    }

    /**
     * Finishes a container.
     *
     * @param start the container's offset
     * @param firstMember the index of its first member in {@link #members}
     */
    private void close(int start, int firstMember) {
        Arrays.sort(members, firstMember, memberCount);
        for (int i = firstMember + 1; i < memberCount; i++) {
            if (haveSameHash(i - 1, i)) {
                work.briefly(() -> dropRepeatedNames(start, firstMember));
                break;
            }
        }
        memberCount = firstMember;
    }

    /** Rewrites the last object, so that a repeated name has its first place and its last value. */
    private void dropRepeatedNames(int start, int firstMember) {
        work.reserve(length - start);
        var object = new JsonText(Arrays.copyOfRange(bytes, start, length), work);
        var edits = new Edits(object);
        for (int from = firstMember, to = from; from < memberCount; from = to) {
            while (to < memberCount && haveSameHash(from, to)) {
                to++;
            }
            if (to - from == 1) {
                continue;
            }
            var byName = new HashMap<ByteBuffer, List<Place>>();
            for (int i = from; i < to; i++) {
                work.reserve(Place.BYTES);
                int entry = (int) members[i] - start;
                var member = new Place(entry, object.skip(entry) + 1, 1);
                byName.computeIfAbsent(object.name(member), _ -> new ArrayList<>()).add(member);
            }
            for (List<Place> same : byName.values()) {
                if (same.size() > 1) {
                    edits.replace(same.getFirst(), object.bytes(same.getLast()));
                    same.subList(1, same.size()).forEach(edits::remove);
                }
            }
        }
        if (!edits.isEmpty()) {
            length = edits.applyTo(bytes, start);
        }
    }

    private boolean haveSameHash(int first, int second) {
        return (members[first] ^ members[second]) >>> Integer.SIZE == 0;
    }
}
