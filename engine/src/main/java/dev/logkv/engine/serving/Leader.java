package dev.logkv.engine.serving;

import java.util.UUID;

/**
 * The leader of a shard, as its repository records it.
 *
 * @param cluster the cluster's id. A recovered cluster keeps the upper 64 bits of the lost
 *     cluster's id
 * @param term a number that increases with each new leader of the shard
 */
public record Leader(UUID cluster, int shard, long term, int firstSlot, int lastSlot) {}
