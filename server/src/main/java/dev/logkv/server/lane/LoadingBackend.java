package dev.logkv.server.lane;

/** The backend of a standalone server until it gets its store. It has no data. */
public record LoadingBackend() implements Backend {}
