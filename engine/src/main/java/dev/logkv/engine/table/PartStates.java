package dev.logkv.engine.table;

import dev.logkv.engine.cache.CachedFile;
import dev.logkv.engine.cache.SideArray;

/**
 * Which blocks or locator pages of a table have been used. A part whose state is not kept is
 * verified again. Thread-safe; a race has the same effect.
 */
final class PartStates {
    static final byte UNTOUCHED = 0;
    static final byte TRUSTED = 1;
    static final byte VERIFIED = 2;

    private final SideArray<byte[]> states;

    /** The part that was verified last, if there is no array. One read may ask several times. */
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
     * @param mayAllocate whether the states are worth their memory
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
