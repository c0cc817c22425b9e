/** The layout of each type of value in a key's metadata entry and its elements. */
package dev.logkv.server.type;
