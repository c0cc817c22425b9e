/**
 * Change feeds: the ordered stream of a store's durable batches, read from its log. {@link
 * dev.logkv.engine.store.feed.FeedReader} reads and decodes batches, including bulk loads. {@link
 * dev.logkv.engine.store.feed.NamedFeeds} manages the holds that record each consumer's position
 * and retain the log for it. File I/O runs on engine threads, and readers are not thread-safe.
 */
@NullMarked
package dev.logkv.engine.store.feed;

import org.jspecify.annotations.NullMarked;
