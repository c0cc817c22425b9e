/** Tests of bulk loads, including crashes and I/O errors. */
package dev.logkv.tests.load;
