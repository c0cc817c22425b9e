/** Unmodified job queues, locks and sessions on a server and on a cluster. */
package dev.logkv.tests.applications;
