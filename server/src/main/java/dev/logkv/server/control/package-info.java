/** The commands that work on a connection or on the server itself. */
package dev.logkv.server.control;
