// Package inventory reads and prints the tables of wheel list (Rows, PrintRows) and wheel get cluster (Describe, PrintClusters).
package inventory
