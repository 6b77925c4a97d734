// The rules of a diagnosis, by subject. Each adds what it finds.

#pragma once

#include <vector>

#include "io/diagnosis/diagnosis.h"
#include "io/diagnosis/surveyed_system.h"

namespace meridian::io {

using Diagnoses = std::vector<Diagnosis>;

// These are about the processes and the ring of a region that answers.
void DiagnoseRegion(const SurveyedSystem& system, const SurveyedRegion& region, Diagnoses& found);
// These are about regions that are lost or cut off, and about the links between the others.
void DiagnoseLinks(const SurveyedSystem& system, Diagnoses& found);
void DiagnoseHomes(const SurveyedSystem& system, Diagnoses& found);

}  // namespace meridian::io
