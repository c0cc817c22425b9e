package dev.logkv.server.type.json;

import java.util.Arrays;

/**
 * The end offsets of the large objects and arrays in one container, found in one pass. Without
 * them, a search of all descendants would scan each byte once for each container around it.
 */
final class ContainerEnds {
    /** The size from which a container is recorded. Smaller ones are cheap to scan again. */
    private static final int BYTES_MIN = 128;

    private final int[] open = new int[JsonInput.DEPTH_MAX];
    private int[] starts = new int[JsonInput.DEPTH_MAX];
    private int[] ends = new int[JsonInput.DEPTH_MAX];
    private int count;

    /**
     * The end of the container that was indexed last. Its start is the first of {@link #starts}.
     */
    private int indexedEnd;

    /**
     * Indexes a container and its descendants, instead of the last one, unless it is one of those.
     */
    void index(JsonText text, int start) {
        if (start >= starts[0] && start < indexedEnd) {
            return;
        }
        count = 0;
        int depth = 0;
        int offset = start;
        do {
            byte character = text.at(offset);
            if (JsonText.isOpening(character)) {
                open[depth++] = add(offset, text.work());
            } else if (JsonText.isClosing(character)) {
                int index = open[--depth];
                ends[index] = offset + 1;
                if (offset - starts[index] < BYTES_MIN) {
                    count = index; // it is the last entry, because its descendants were small too
                }
            }
            offset = character == '"' ? text.skip(offset) : offset + 1;
        } while (depth > 0);
        indexedEnd = offset;
        text.work().visit(offset - start);
    }

    /** Returns the end of the container that starts at an offset, or 0 if it is not recorded. */
    int find(int start) {
        int index = Arrays.binarySearch(starts, 0, count, start);
        return index < 0 ? 0 : ends[index];
    }

    private int add(int start, Work work) {
        if (count == starts.length) {
            work.reserve(2L * Integer.BYTES * count);
            starts = Arrays.copyOf(starts, 2 * count);
            ends = Arrays.copyOf(ends, 2 * count);
        }
        starts[count] = start;
        return count++;
    }
}
