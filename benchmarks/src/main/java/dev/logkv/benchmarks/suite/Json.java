package dev.logkv.benchmarks.suite;

import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The JSON mappers: compact for passing results between JVMs, indented for the report. */
final class Json {

    static final JsonMapper LINES = JsonMapper.builder().build();

    static final JsonMapper PAGES =
            JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

    private Json() {}
}
