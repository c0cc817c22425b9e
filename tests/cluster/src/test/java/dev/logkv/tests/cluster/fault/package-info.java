/** Faults, and the runs that inject them under load. Start reading at {@code FaultRun}. */
package dev.logkv.tests.cluster.fault;
