/** Strings, and the commands on their bits. */
package dev.logkv.server.type.string;
