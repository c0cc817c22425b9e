/**
 * The commands on a client's own connection: its login, settings, transaction and subscriptions.
 */
package dev.logkv.server.control.client;
