/**
 * Runs the scripts of {@code EVAL} and the functions of {@code FCALL} on the native Lua 5.1
 * library, through {@code java.lang.foreign}. This package is not an API.
 *
 * <p>Lua raises an error by unwinding the C stack, which crashes the JVM if it crosses a Java
 * frame. Three rules prevent that:
 *
 * <ol>
 *   <li>Java calls only those functions of the C API that cannot raise an error, given their
 *       arguments and enough memory. It runs Lua code only in protected mode.
 *   <li>The allocator that enforces the memory limit is installed only while Lua code runs. Java
 *       code uses Lua's default allocator, and checks the limit itself.
 *   <li>Java never calls {@code lua_error}. It installs that function as a debug hook and returns,
 *       so that Lua raises the error once the Java frame is gone.
 * </ol>
 *
 * <p>A {@code String} that comes from Lua or goes to it has one character for each byte.
 */
package dev.logkv.lua;
