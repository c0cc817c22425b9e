/**
 * The interfaces between the server and the module {@code logkv-cluster}. They are exported only
 * for that module, and may change in any release.
 */
package dev.logkv.server.spi;
