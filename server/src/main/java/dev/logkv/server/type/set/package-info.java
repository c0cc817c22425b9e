/**
 * Sets. A large set numbers its members consecutively, so that {@code SPOP} finds a random member
 * with one lookup, without scanning the tombstones of removed members.
 */
package dev.logkv.server.type.set;
