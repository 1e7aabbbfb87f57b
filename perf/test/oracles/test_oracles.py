"""Checks limits, remedies, verdicts on loads and caveats by experiment, on random simulated systems."""
import sys

sys.dont_write_bytecode = True

from checking import in_folder
from oracles import cases
from runner import main

main(in_folder, cases(60))
