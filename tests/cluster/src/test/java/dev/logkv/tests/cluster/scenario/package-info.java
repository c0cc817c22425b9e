/** Long operations on a cluster under load, each with a suite of its own. */
package dev.logkv.tests.cluster.scenario;
