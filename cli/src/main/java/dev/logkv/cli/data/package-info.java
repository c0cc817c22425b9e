/**
 * Commands that read and write keys and buckets: {@code put}, {@code get}, {@code delete}, {@code
 * scan}, {@code cas}, {@code incr}, {@code buckets} and {@code drop}.
 */
@NullMarked
package dev.logkv.cli.data;

import org.jspecify.annotations.NullMarked;
