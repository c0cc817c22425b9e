/** Transactions: isolation, conflicts and serializability. */
package dev.logkv.tests.transaction;
