package dev.logkv.cli.option;

/** The path or URL of a backup repository, as {@link PathConverter} has checked it. */
public record BackupLocation(String text) {}
