package dev.logkv.tests.crash;

/** A file or subdirectory in a {@link LossyDirectory}. */
sealed interface LossyNode permits LossyDirectory, LossyFile {}
