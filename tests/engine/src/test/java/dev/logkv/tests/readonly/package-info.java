/** Tests of read-only stores that follow a writer in the same process or another. */
package dev.logkv.tests.readonly;
