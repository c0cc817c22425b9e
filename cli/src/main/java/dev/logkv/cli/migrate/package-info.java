/**
 * The {@code migrate} command, which copies an idle server or cluster ({@code ScanCopy}), an RDB
 * file ({@code FileCopy}) or a busy server ({@code Follower}) to a target, over the Redis protocol.
 * Each subpackage is a stage, and uses only those before it: {@code report}, {@code connect},
 * {@code read}, {@code write}, {@code verify}, {@code copy}, {@code follow} and {@code saved}.
 *
 * <p>It runs on one thread, apart from {@code ReplicaLink} and {@code CutoverRequest}, which start
 * their own threads. Of the other classes, only {@code Spool} is thread-safe.
 */
@NullMarked
package dev.logkv.cli.migrate;

import org.jspecify.annotations.NullMarked;
