/** The commands that report on the server, or change its parameters. */
package dev.logkv.server.control.server;
