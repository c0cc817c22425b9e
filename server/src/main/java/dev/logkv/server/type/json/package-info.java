/**
 * JSON documents. A document is stored as a string is, in its <i>compact</i> form: without
 * whitespace or repeated names, and with one spelling for each string. {@link JsonInput} validates
 * all input and produces that form, so the other classes trust their text, and compare names and
 * strings as bytes.
 *
 * <p>No command builds a tree. A {@link Path} scans the {@link JsonText}, which reads pages as it
 * needs them, and yields each match as a {@link Place}. A write collects {@link Edits} for all its
 * matches first, and {@link JsonValue} then applies them in one pass. {@link Work} limits the
 * memory and the scanning of a command.
 */
package dev.logkv.server.type.json;
