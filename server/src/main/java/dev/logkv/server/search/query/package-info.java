/**
 * The query language: {@link QueryParser} turns a text into a {@link Query}, without knowing any
 * index.
 */
package dev.logkv.server.search.query;
