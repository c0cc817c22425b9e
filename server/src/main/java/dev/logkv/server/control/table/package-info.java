/** {@code COMMAND}, which describes the rows of the command table. */
package dev.logkv.server.control.table;
