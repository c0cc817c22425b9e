package dev.logkv.server.type.list;

/** An end of a list, and the direction that starts there. The left one has index 0. */
public enum ListEnd {
    LEFT,
    RIGHT
}
