package dev.logkv.benchmarks.suite;

import tools.jackson.databind.json.JsonMapper;

/** The JSON mapper for plans and results, which writes each document on one line. */
public final class Json {

    public static final JsonMapper LINES = JsonMapper.builder().build();

    private Json() {}
}
