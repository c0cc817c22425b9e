/** Many threads on one store: visibility, linearizability, interrupts, and close under load. */
package dev.logkv.tests.concurrency;
