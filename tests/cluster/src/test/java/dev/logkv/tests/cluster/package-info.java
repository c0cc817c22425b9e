/** Tests of a cluster whose nodes are child JVMs. */
package dev.logkv.tests.cluster;
