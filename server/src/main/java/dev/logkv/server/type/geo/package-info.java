/**
 * Geospatial indexes: sorted sets whose scores are {@link Geohash geohashes}. A search scans the
 * few ranges of scores that {@link Cover cover} its {@link Shape}, and tests each member in them.
 */
package dev.logkv.server.type.geo;
