/** Bulk loads, also under crashes and I/O errors. */
package dev.logkv.tests.load;
