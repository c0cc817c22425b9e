/**
 * Test data and hardware floors for the JMH micro-benchmarks. Like tests, the benchmarks themselves
 * are in the packages that they measure.
 */
@NullMarked
package dev.logkv.benchmarks.micro;

import org.jspecify.annotations.NullMarked;
