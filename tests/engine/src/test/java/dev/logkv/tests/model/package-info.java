/** Random histories of operations, compared with an in-memory model. */
package dev.logkv.tests.model;
