/** Tests of typed buckets and their secondary indexes. */
package dev.logkv.tests.typed;
