/**
 * The commands on keys of any type, and on whole databases. {@code SORT} and {@code MEMORY USAGE}
 * read the values of several types, so this package depends on the packages of those types.
 */
package dev.logkv.server.type.generic;
