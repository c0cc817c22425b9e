package dev.logkv.server.http;

import io.netty.handler.codec.http.HttpResponseStatus;

/** The answer to an HTTP request. The body is sent as UTF-8. */
record Page(HttpResponseStatus status, String contentType, String body) {

    /** Returns one line of plain text. */
    static Page text(HttpResponseStatus status, String line) {
        return new Page(status, "text/plain; charset=utf-8", line + "\n");
    }
}
