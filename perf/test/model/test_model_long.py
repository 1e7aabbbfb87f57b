"""The cases of test_model.py, with thousands of scenarios."""
import sys

sys.dont_write_bytecode = True

from cases import cases
from checking import in_folder
from runner import main

main(in_folder, cases(5000))
