package dev.logkv.engine.fs;

/**
 * Tells a mapped file from a later one of the same name, without keeping it open.
 *
 * @param key unique while the file is mapped; its creation time where there are no file keys
 * @param modifiedNanos when it was last written; 0 where that is not recorded
 */
public record FileStamp(Object key, long modifiedNanos) {}
