package dev.logkv.cluster.raft;

import org.apache.ratis.server.protocol.TermIndex;

/**
 * Identifies an entry of a Raft log. If two logs contain the same position, they are identical up
 * to that entry.
 *
 * @param term 0 before the first entry
 * @param index -1 before the first entry
 */
public record LogPosition(long term, long index) {
    TermIndex toRatis() {
        return TermIndex.valueOf(term, index);
    }
}
