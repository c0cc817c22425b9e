package dev.logkv.engine.table;

import dev.logkv.engine.cache.CachedFile;
import dev.logkv.engine.cache.SideArray;

/**
 * Records for each part of a table (a block or a locator page) whether it is unused, trusted
 * without verification, or verified. Thread-safe. If a state is lost through a race or for lack of
 * memory, the part is just verified again.
 */
final class PartStates {
    static final byte UNTOUCHED = 0;
    static final byte TRUSTED = 1;
    static final byte VERIFIED = 2;

    private final SideArray<byte[]> states;

    /**
     * The last part verified while {@link #states} was not allocated. It saves a read from
     * verifying the same part several times.
     */
    private int lastVerified = -1;

    PartStates(CachedFile file, long parts) {
        this.states = SideArray.ofBytes(file, parts);
    }

    byte of(int part) {
        byte[] known = states.known();
        if (known != null) {
            return known[part];
        }
        return part == lastVerified ? VERIFIED : UNTOUCHED;
    }

    /**
     * Records the state of a part.
     *
     * @param mayAllocate whether to allocate the state array if it does not exist yet
     */
    void set(int part, byte state, boolean mayAllocate) {
        byte[] known = mayAllocate ? states.get() : states.known();
        if (known != null) {
            known[part] = state;
        } else if (state == VERIFIED) {
            lastVerified = part;
        }
    }
}
