/** Use of disk space and memory: full disks, budgets, idle stores and leaks. */
package dev.logkv.tests.space;
