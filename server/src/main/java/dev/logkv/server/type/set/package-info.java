/**
 * Sets. A large one also numbers its members without gaps, so that {@code SPOP} finds a random one
 * with a lookup instead of a scan over those that it has removed.
 */
package dev.logkv.server.type.set;
