/** Follows a busy server as its replica ({@code Follower}), until the {@code Cutover}. */
@NullMarked
package dev.logkv.cli.migrate.follow;

import org.jspecify.annotations.NullMarked;
