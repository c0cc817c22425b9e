package dev.logkv.kafka.streams;

import org.jspecify.annotations.Nullable;

/** Receives the entries of one write to a bucket. */
interface Rows {

    /** Stores a value, or removes the key if the value is null. */
    void put(byte[] key, byte @Nullable [] value);
}
