/**
 * Typed buckets and their secondary indexes, as a layer on the public API. Records are ordinary
 * entries of their bucket. Two internal buckets hold the rest: {@code .types} describes codecs and
 * indexes, and {@code .indexes} has the index entries. See docs/format/typed-buckets.md.
 *
 * <p>{@code Opening} opens a bucket and decides about changed codecs, {@code Conversion} runs a
 * migration, {@code BucketView} and {@code ViewQuery} implement the API, {@code Upkeep} writes a
 * record with its index entries, {@code BucketIndexes} decides which indexes exist, and {@code
 * IndexTrust} which can be trusted. {@code Host} is the little that they need from the store beyond
 * its API.
 */
@NullMarked
package dev.logkv.engine.index;

import org.jspecify.annotations.NullMarked;
